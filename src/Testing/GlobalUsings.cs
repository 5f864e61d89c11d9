global using Keelson.Client;
global using Keelson.Objects;
