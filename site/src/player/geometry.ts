// This file defines the shapes that all layouts of the cluster view share. All lengths are in px.

export interface Point {
  x: number;
  y: number;
}

export interface Box extends Point {
  width: number;
  height: number;
}
