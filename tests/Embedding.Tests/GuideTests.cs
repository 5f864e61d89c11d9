using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Keelson.Embedding.Tests;

/// <summary>Goal: whoever copies code out of a page gets a program that compiles.</summary>
public sealed class GuideTests
{
    /// <summary>What the reader has around the code.</summary>
    private const string Around = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Keelson.Cluster;
        global using Keelson.Extensions;
        global using Keelson.Remote;
        global using Keelson.Store;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.DataProtection;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Logging;
        global using static Around;

        static class Around
        {
            public static readonly KeyValueStore store = KeyValueStore.OpenInMemory();
            public static readonly WebApplicationBuilder builder = WebApplication.CreateBuilder();
            public static readonly WebApplication app = builder.Build();
            public static Task SendMailAsync(CancellationToken cancellationToken) => Task.CompletedTask;
        }
        """;

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(static path => MetadataReference.CreateFromFile(path)),
    ];

    private static readonly string[] Packages = ["Caching", "Cluster", "Extensions", "Remote", "SignalR", "Store"];

    /// <summary>The page on moving needs other libraries: <see cref="Moving.MovingTests"/> runs its code.</summary>
    private static IEnumerable<TestCaseData> Blocks =>
        Directory.GetFiles(Path.Combine(Root(), "docs/embedding"), "*.md")
            .Select(static path => $"docs/embedding/{Path.GetFileName(path)}")
            .Where(static page => page != "docs/embedding/moving.md").Order(StringComparer.Ordinal)
            .Concat(Packages.Select(static package => $"src/{package}/README.md"))
            .SelectMany(static page =>
                File.ReadAllText(Path.Combine(Root(), page)).Split("```csharp\n").Skip(1).Select((part, index) =>
                    new TestCaseData(part.Split("```")[0]).SetArgDisplayNames($"{page}, {index + 1}")));

    [TestCaseSource(nameof(Blocks))]
    public void Code_InAPage_Compiles(string code)
    {
        var options = new CSharpParseOptions(LanguageVersion.Preview);
        var program = CSharpCompilation.Create(
            "Guide",
            new[] { Around, code }.Select(text => CSharpSyntaxTree.ParseText(text, options)),
            References,
            new CSharpCompilationOptions(OutputKind.ConsoleApplication)
                .WithNullableContextOptions(NullableContextOptions.Enable));
        IEnumerable<Diagnostic> faults = program.GetDiagnostics()
            .Where(static each => each.Severity >= DiagnosticSeverity.Warning);
        Assert.That(faults, Is.Empty);
    }

    private static string Root([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", ".."));
}
