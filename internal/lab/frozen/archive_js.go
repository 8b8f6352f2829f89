package frozen

// archive is left out of the website's programs. They open only the built-in labs, and the labs in saved failures,
// which contain the copies that they load.
var archive []byte
