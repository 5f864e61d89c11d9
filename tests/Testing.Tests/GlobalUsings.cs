global using Keelson.Client;
global using Keelson.Objects.CoreV1;
global using NUnit.Framework;
