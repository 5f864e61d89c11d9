using System.Text.Json.Nodes;

namespace Keelson.Architecture;

/// <summary>
/// Goal: the libraries ask for the lowest safe version of Microsoft's packages. NuGet picks the lowest that is allowed,
/// and refuses a program that names a lower one.
/// </summary>
public sealed class PackageVersionTests
{
    [TestCase("Store", "Microsoft.Extensions.Logging.Abstractions", ExpectedResult = "10.0.0")]
    [TestCase("Client", "Microsoft.Extensions.Logging.Abstractions", ExpectedResult = "10.0.0")]
    [TestCase("Operators", "Microsoft.Extensions.Hosting.Abstractions", ExpectedResult = "10.0.0")]
    [TestCase("Caching", "Microsoft.Extensions.Caching.Hybrid", ExpectedResult = "10.0.0")]
    [TestCase("Caching", "Microsoft.Extensions.Caching.Memory", ExpectedResult = "10.0.0")]
    [TestCase("Extensions", "Microsoft.AspNetCore.DataProtection", ExpectedResult = "10.0.10")]
    [TestCase("Extensions", "System.Security.Cryptography.Xml", ExpectedResult = "10.0.10")]
    public string? Library_Resolves(string library, string package)
    {
        JsonNode locked = JsonNode.Parse(Repository.ReadText($"src/{library}/packages.lock.json"))!;
        return (string?)locked["dependencies"]!["net10.0"]![package]!["resolved"];
    }
}
