global using Keelson.Cel.Evaluation;
global using Keelson.Cel.Types;
global using Keelson.Cel.Values;
global using NUnit.Framework;
