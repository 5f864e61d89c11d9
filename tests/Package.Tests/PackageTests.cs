using System.IO.Compression;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;
using Keelson.Processes;

namespace Keelson.Package.Tests;

/// <summary>Goal: a stranger gets the packages, sees what they are, and runs the ten lines of the readme.</summary>
[Category("Packages")]
public sealed class PackageTests
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    private static string Version => PackageFeed.Version;

    private PackageFeed Packages => new(_directory);

    private string Feed => Packages.Folder;

    [OneTimeSetUp]
    public Task PackAsync() => Packages.PackAllAsync();

    [OneTimeTearDown]
    public void Delete() => Directory.Delete(_directory, recursive: true);

    [TestCase("Keelson.Base", "lib/net11.0/Keelson.Base.dll")]
    [TestCase("Keelson.Caching", "lib/net11.0/Keelson.Caching.dll")]
    [TestCase("Keelson.Client", "lib/net11.0/Keelson.Client.dll")]
    [TestCase("Keelson.Cluster", "lib/net11.0/Keelson.StoreServer.dll")]
    [TestCase("Keelson.Extensions", "lib/net11.0/Keelson.Extensions.dll")]
    [TestCase("Keelson.Objects", "lib/net11.0/Keelson.Objects.dll")]
    [TestCase("Keelson.Store", "lib/net11.0/Keelson.Store.dll")]
    [TestCase("Keelson.Operators", "lib/net11.0/Keelson.Operators.dll")]
    [TestCase("Keelson.Remote", "lib/net11.0/Keelson.Remote.dll")]
    [TestCase("Keelson.S3", "lib/net11.0/Keelson.S3.dll")]
    [TestCase("Keelson.SignalR", "lib/net11.0/Keelson.SignalR.dll")]
    [TestCase("Keelson.Testing", "lib/net11.0/Keelson.ApiServer.dll")]
    [TestCase("keelson", "tools/net11.0/any/keelson.dll")]
    [TestCase("keelson-verify", "tools/net11.0/any/Keelson.Chaos.dll")]
    public void Package_Opened_HasWhatAStrangerLooksFor(string name, string file)
    {
        using ZipArchive package = ZipFile.OpenRead(Path.Combine(Feed, $"{name}.{Version}.nupkg"));
        using Stream manifest = package.GetEntry($"{name}.nuspec")!.Open();
        var text = XDocument.Load(manifest);
        IEnumerable<string> facts = text.Descendants().Select(static each => each.Name.LocalName);
        Assert.That(new[] { "description", "readme", "icon", "tags", "license", "repository" }, Is.SubsetOf(facts));
        Assert.That(text.ToString(), Does.Not.Contain(Shell.Repository));
        Assert.That(text.Descendants().Single(static each => each.Name.LocalName == "description").Value,
            Does.Not.Contain("\n"));
        IEnumerable<string?> own = text.Descendants().Where(static each => each.Name.LocalName == "dependency")
            .Where(static each => each.Attribute("id")!.Value.StartsWith("Keelson.", StringComparison.Ordinal))
            .Select(static each => each.Attribute("version")?.Value);
        Assert.That(own, Is.All.EqualTo($"[{Version}]"), "the packages use internal parts of each other");
        IEnumerable<string> files = package.Entries.Select(static each => each.FullName);
        Assert.That(new[] { "README.md", "icon.png", file }, Is.SubsetOf(files));
    }

    /// <summary>Without them a program's traces have no lines: NuGet copies no files of symbols beside it.</summary>
    [TestCase("Keelson.Base", 1)]
    [TestCase("Keelson.Caching", 1)]
    [TestCase("Keelson.Client", 1)]
    [TestCase("Keelson.Cluster", 5)]
    [TestCase("Keelson.Extensions", 1)]
    [TestCase("Keelson.Objects", 1)]
    [TestCase("Keelson.Store", 1)]
    [TestCase("Keelson.Operators", 1)]
    [TestCase("Keelson.Remote", 1)]
    [TestCase("Keelson.S3", 1)]
    [TestCase("Keelson.SignalR", 1)]
    [TestCase("Keelson.Testing", 9)]
    public void Libraries_OfAPackage_HaveTheirSymbols(string name, int count)
    {
        PEReader[] libraries = [.. Open(name, "lib/net11.0", ".dll").Select(static file => new PEReader(file))];
        Assert.That(libraries, Has.Length.EqualTo(count));
        foreach (PEReader library in libraries)
        {
            using (library)
            {
                Assert.That(
                    library.ReadDebugDirectory().Select(static entry => entry.Type),
                    Has.Member(DebugDirectoryEntryType.EmbeddedPortablePdb));
            }
        }
    }

    [TestCase("Keelson.Base")]
    [TestCase("Keelson.Caching")]
    [TestCase("Keelson.Client")]
    [TestCase("Keelson.Cluster", "ref/net11.0")]
    [TestCase("Keelson.Extensions")]
    [TestCase("Keelson.Objects")]
    [TestCase("Keelson.Store")]
    [TestCase("Keelson.Operators")]
    [TestCase("Keelson.Remote")]
    [TestCase("Keelson.S3")]
    [TestCase("Keelson.SignalR")]
    [TestCase("Keelson.Testing", "ref/net11.0")]
    public void Documentation_OfAPackage_IsOneSummaryForEachPublicType(string name, string folder = "lib/net11.0")
    {
        foreach ((Stream library, Stream documentation) in Open(name, folder, ".dll").Zip(Open(name, folder, ".xml")))
        {
            using var file = new PEReader(library);
            List<string> documented =
            [
                .. XDocument.Load(documentation).Descendants("member")
                    .Where(static member => member.Attribute("name")!.Value.StartsWith("T:", StringComparison.Ordinal))
                    .SelectMany(static member => member.Elements("summary")
                        .Select(_ => member.Attribute("name")!.Value[2..])),
            ];
            Assert.That(documented.Order(), Is.EqualTo(PublicTypes(file.GetMetadataReader()).Order()));
        }
    }

    [TestCase("Cluster", "Etcd Raft Rpc StoreServer")]
    [TestCase("Testing Client Cluster", "ApiServer Cel Controllers Hosting Network NodeAgent Scheduler Validation")]
    public void Package_WithTheServersLibraries_HasWhatTheyNeed(string packages, string libraries)
    {
        IEnumerable<string> needed = libraries.Split(' ').SelectMany(ReadReferences).Distinct();
        Assert.That(needed, Is.SubsetOf(packages.Split(' ').SelectMany(ReadReferences)));

        static IEnumerable<string> ReadReferences(string project) =>
            XDocument.Load(Path.Combine(Shell.Repository, $"src/{project}/Keelson.{project}.csproj"))
                .Descendants("PackageReference").Where(static each => each.Attribute("PrivateAssets") is null)
                .Select(static each => each.Attribute("Include")!.Value);
    }

    [TestCase("Keelson.Extensions", "Store", "under way, revision 3\n")]
    [TestCase("Keelson.Testing", "Testing", "ran at 03:00\n")]
    public async Task Package_FromAFolderOfPackages_RunsTheReadme(string name, string readme, string output)
    {
        string program = Write($"run-{name}", "PackageReference", $"Include='{name}' Version='{Version}'", readme);
        await Packages.BuildAsync(program);
        Assert.That(await Shell.RunAsync(program, "dotnet", "out/Program.dll"), Is.EqualTo(output));
    }

    /// <summary>Method: each project that the sample refers to is replaced by its package.</summary>
    [Test]
    public async Task OrdersSample_FromAFolderOfPackages_IsBuilt_AndTakesAnOrder()
    {
        const string Listens = "Now listening on: ";
        string sample = Path.Combine(Shell.Repository, "samples/Orders");
        string program = Directory.CreateDirectory(Path.Combine(_directory, "orders")).FullName;
        foreach (string file in Directory.GetFiles(sample, "*.cs"))
        {
            File.Copy(file, Path.Combine(program, Path.GetFileName(file)));
        }

        IEnumerable<string> packages =
            from reference in XDocument.Load($"{sample}/Keelson.Samples.Orders.csproj").Descendants("ProjectReference")
            let name = Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value)
            select $"<PackageReference Include='{name}' Version='{Version}' />";
        PackageFeed.WriteProject(program, "Microsoft.NET.Sdk.Web", string.Concat(packages));
        await Packages.BuildAsync(program);

        using var running = new ChildProcess(
            new("dotnet", ["out/Program.dll", "--urls=http://127.0.0.1:0"]) { WorkingDirectory = program });
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        client.BaseAddress = new Uri((await running.WaitForLineAsync(Listens)).Split(Listens)[1]);
        (await client.PostAsync("/stock/sextant?count=1", content: null)).EnsureSuccessStatusCode();
        (await client.PostAsync("/orders/7?customer=ada&item=sextant", content: null)).EnsureSuccessStatusCode();
        Assert.That(await client.GetStringAsync("/customers/ada/orders"), Does.Contain("sextant"));
    }

    /// <summary>With --source no other place is asked, and the cache is empty.</summary>
    [TestCase("Keelson.Store")]
    [TestCase("Keelson.Caching")]
    [TestCase("Keelson.Client")]
    [TestCase("Keelson.Cluster")]
    [TestCase("Keelson.Extensions")]
    [TestCase("Keelson.Operators")]
    [TestCase("Keelson.Remote")]
    [TestCase("Keelson.S3")]
    [TestCase("Keelson.SignalR")]
    [TestCase("Keelson.Testing")]
    public async Task Package_WithTheFolderAsItsOnlySource_IsAdded(string name)
    {
        string program = Write($"add-{name}", "None", "Include='Program.cs'");
        await Shell.RunAsync(
            program,
            "dotnet", "add", "package", name, "--version", Version, "--source", Feed, "--package-directory", "cache");
        Assert.That(await File.ReadAllTextAsync(Path.Combine(program, "Program.csproj")), Does.Contain($"\"{name}\""));
    }

    [Test]
    public async Task Store_FromAGitAddress_RunsItsReadme()
    {
        Assume.That(Path.Exists(Path.Combine(Shell.Repository, ".git")), "these sources are no clone");
        await Shell.RunAsync(_directory, "git", "clone", "-q", "--depth", "1", $"file://{Shell.Repository}", "keelson");
        string program = Write("sources", "ProjectReference", "Include='../keelson/src/Store/Keelson.Store.csproj'");
        await Shell.RunAsync(program, "dotnet", "build", "-o", "out", "-p:RunAnalyzers=false");
        Assert.That(await Shell.RunAsync(program, "dotnet", "out/Program.dll"), Is.EqualTo("under way, revision 3\n"));
    }

    [TestCase("keelson")]
    [TestCase("keelson-verify")]
    public async Task Tool_Installed_Runs(string name)
    {
        await Shell.RunAsync(
            _directory, "dotnet", "tool", "install", name, "--version", Version, "--source", Feed,
            "--tool-path", "tools");

        string help = await Shell.RunAsync(_directory, Path.Combine(_directory, "tools", name), "--help");

        Assert.That(help, Does.Contain($"{name} [command]"));
    }

    private IEnumerable<Stream> Open(string name, string folder, string extension)
    {
        using ZipArchive package = ZipFile.OpenRead(Path.Combine(Feed, $"{name}.{Version}.nupkg"));
        foreach (ZipArchiveEntry entry in package.Entries
            .Where(entry => Path.GetDirectoryName(entry.FullName) == folder && entry.Name.EndsWith(extension))
            .OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            // To any place of it, which the archive cannot.
            var content = new MemoryStream();
            using Stream packed = entry.Open();
            packed.CopyTo(content);
            content.Position = 0;
            yield return content;
        }
    }

    private static IEnumerable<string> PublicTypes(MetadataReader library) =>
        library.TypeDefinitions.Select(library.GetTypeDefinition)
            // Not what the compiler makes of extension blocks.
            .Where(type => IsPublic(library, type) && !library.GetString(type.Name).StartsWith('<'))
            .Select(type => NameOf(library, type));

    private static bool IsPublic(MetadataReader library, TypeDefinition type) =>
        (type.Attributes & TypeAttributes.VisibilityMask) switch
        {
            TypeAttributes.Public => true,
            TypeAttributes.NestedPublic => IsPublic(library, library.GetTypeDefinition(type.GetDeclaringType())),
            _ => false,
        };

    private static string NameOf(MetadataReader library, TypeDefinition type) => type.IsNested
        ? $"{NameOf(library, library.GetTypeDefinition(type.GetDeclaringType()))}.{library.GetString(type.Name)}"
        : $"{library.GetString(type.Namespace)}.{library.GetString(type.Name)}";

    /// <summary>A program of its own: the code in a project's readme.</summary>
    private string Write(string name, string kind, string reference, string project = "Store")
    {
        string folder = Directory.CreateDirectory(Path.Combine(_directory, name)).FullName;
        string readme = File.ReadAllText(Path.Combine(Shell.Repository, $"src/{project}/README.md"));
        File.WriteAllText(Path.Combine(folder, "Program.cs"), readme.Split("```csharp")[1].Split("```")[0]);
        PackageFeed.WriteProject(folder, "Microsoft.NET.Sdk", $"<{kind} {reference} />");
        return folder;
    }
}
