using Keelson.Processes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: a change in any assembly of a program makes it compare its indexes, and nothing else does.</summary>
public sealed class ProgramBuildTests
{
    private const string Program = """
        using System.Linq;
        using Keelson.Store;

        await using var store = KeyValueStore.Open(args[0]);
        var numbers = store.GetCollection<int>("n/");
        var odd = numbers.AddIndex("odd", value => Rules.IsOdd(value));
        if (await numbers.ByKey.CountAsync() == 0)
        {
            await numbers.LoadAsync(Enumerable.Range(0, 500), value => $"{value:000}");
        }

        Rules.Calls = 0;
        System.Console.Write($"{await odd.EqualTo(true).CountAsync()} {(Rules.Calls < 200 ? "samples" : "all")}");
        """;

    private static readonly string[] Libraries = ["Keelson.Base.dll", "Keelson.Store.dll"];

    [Test]
    public async Task ChangedLibrary_IsNoticed_AlthoughTheProgramsOwnAssemblyIsTheSame()
    {
        string folder = Directory.CreateTempSubdirectory().FullName;
        void CompileRules(int odd) => Compile(folder, "Rules", OutputKind.DynamicallyLinkedLibrary, $$"""
            public static class Rules
            {
                public static int Calls;
                public static bool IsOdd(int value) => ++Calls > 0 && value == {{odd}};
            }
            """);
        async Task<string> RunAsync()
        {
            using ChildProcess process = new(new("dotnet", [$"{folder}/App.dll", $"{folder}/data"]));
            await process.WaitForEndAsync();
            return $"{process.Output}{process.Errors}".Trim();
        }

        try
        {
            Array.ForEach(Libraries, name => File.Copy($"{AppContext.BaseDirectory}/{name}", $"{folder}/{name}"));
            File.Copy(
                Path.ChangeExtension(GetType().Assembly.Location, "runtimeconfig.json"),
                $"{folder}/App.runtimeconfig.json");
            CompileRules(odd: -1);
            Compile(folder, "App", OutputKind.ConsoleApplication, Program);
            string[] before = [await RunAsync(), await RunAsync()];
            CompileRules(odd: 250);

            Assert.That(before, Is.All.EqualTo("0 samples"));
            Assert.That(await RunAsync(), Is.EqualTo("1 all"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void Compile(string folder, string name, OutputKind kind, string source)
    {
        string output = $"{folder}/{name}.dll";
        File.Delete(output);
        IEnumerable<MetadataReference> references =
            from path in $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}".Split(Path.PathSeparator)
                .Where(static path => !path.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal))
                .Concat(Directory.GetFiles(folder, "*.dll"))
            select MetadataReference.CreateFromFile(path);
        var compilation = CSharpCompilation.Create(name, [CSharpSyntaxTree.ParseText(source)], references, new(kind));
        using FileStream file = File.Create(output);
        Assert.That(compilation.Emit(file).Diagnostics.Where(static each => each.WarningLevel == 0), Is.Empty);
    }
}
