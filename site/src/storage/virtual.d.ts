// scripts/real-cluster.ts generates this module for each build.
declare module 'virtual:real-cluster' {
  const cluster: import('./realCluster.ts').RealCluster;
  export default cluster;
}
