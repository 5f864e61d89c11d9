global using System.CommandLine;
global using System.CommandLine.Parsing;
global using Keelson.Cli.Flags;
global using Keelson.Cli.Help;
global using Keelson.Hosting.Flags;
global using Keelson.Tools.Processes;
global using Keelson.Tools.Settings;
