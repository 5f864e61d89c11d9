using System.IO.Compression;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Keelson.Processes;
using EditorBrowsableAttribute = System.ComponentModel.EditorBrowsableAttribute;

namespace Keelson.Package.Tests.Releases;

/// <summary>
/// Goal: programs that were written or compiled for a release work with today's libraries. Only the last release's
/// reference assemblies are kept, since that release passed the same test against the one before.
/// </summary>
public sealed class PublicApiTests
{
    private static readonly string Folder = Path.Combine(Shell.Repository, "tests/Package.Tests/Releases");
    private static readonly string Recording = Path.Combine(Folder, "testdata/api.zip");

    /// <summary>They come with Keelson.Cluster, and are public only because they once were.</summary>
    private static readonly string[] MemberParts = ["Etcd", "Raft", "Rpc", "StoreServer"];

    private static readonly string[] Libraries =
    [
        "Base", "Client", "Cluster", "Extensions", "Objects", "Operators", "Remote", "S3", "Store", "Testing",
        "Validation", "Caching", "SignalR",
    ];

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    private string Released => Path.Combine(_root, "released");

    private string Today => Path.Combine(_root, "today");

    [OneTimeSetUp]
    public void Unpack()
    {
        ZipFile.ExtractToDirectory(Recording, Released);
        Directory.CreateDirectory(Today);
        foreach (string library in new Build(folder: null).Libraries)
        {
            File.Copy(library, Path.Combine(Today, Path.GetFileName(library)));
        }
    }

    [OneTimeTearDown]
    public void Remove() => Directory.Delete(_root, recursive: true);

    [Test]
    [Category("Long")]
    public async Task PublicApi_OfTheLastRelease_IsThere()
    {
        (await CompareAsync(Released, Today)).RequireSuccess();
        if (Environment.GetEnvironmentVariable("KEELSON_RECORD_RELEASE") is { Length: > 0 })
        {
            Record();
        }
    }

    [Test]
    [Category("Slow")]
    public async Task Comparison_WithALibraryThatHasLostItsTypes_Fails()
    {
        string before = Directory.CreateDirectory(Path.Combine(_root, "before")).FullName;
        File.Copy($"{Released}/Keelson.Base.dll", $"{before}/Keelson.Cluster.dll");

        ProcessResult result = await CompareAsync(before, Today);

        Assert.That(result.Succeeded, Is.False);
        Assert.That(result.Output, Does.Contain("error CP000"));
    }

    /// <summary>A new required member breaks the sources of programs, which ApiCompat does not notice.</summary>
    [Test]
    public void RequiredMembers_OfPublicTypes_AreThoseThatWereReleased()
    {
        IEnumerable<string> required =
            from type in PublicTypesOf(Libraries)
            where type.GetConstructors().Length > 0
            from property in type.GetProperties()
            where property.IsDefined(typeof(RequiredMemberAttribute), inherit: false)
            select $"{type.Name}.{property.Name}";

        Assert.That(required, Is.EquivalentTo(new[]
        {
            "KeyValue.Key", "KeyValue.Value", "RangeQuery.Keys",
            "LeaderElectionOptions.Identity", "LeaderElectionOptions.Name", "LeaderElectionOptions.Namespace",
            "ClusterStoreOptions.Directory", "RemoteStoreOptions.Endpoints", "OperatorDeployment.Image",
        }), "only a new type may require something");
    }

    /// <summary>The messages that protoc writes take no attributes of ours.</summary>
    [Test]
    public void Types_OfAMembersParts_AreHiddenFromCompletion()
    {
        Type[] types = [.. PublicTypesOf(MemberParts).Where(static type => !type.IsNested && !IsFromProtoc(type))];

        Assert.That(types, Is.Not.Empty);
        Assert.That(types.Where(static type => !type.IsDefined(typeof(EditorBrowsableAttribute), false)), Is.Empty);
    }

    private static bool IsFromProtoc(Type type) =>
        type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static) is not null
        || (type.IsEnum && type.GetFields(BindingFlags.Public | BindingFlags.Static)[0].CustomAttributes.Any());

    private static Task<ProcessResult> CompareAsync(string before, string after)
    {
        string runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        string web = runtime.Replace("Microsoft.NETCore.App", "Microsoft.AspNetCore.App", StringComparison.Ordinal);
        return Subprocess.RunAsync(
            "dotnet", "msbuild", $"{Folder}/ApiCompat.proj", "-t:Compare", "-nodeReuse:false",
            $"-p:Before={before};After={after};Runtime={runtime};WebRuntime={web}");
    }

    private static void Record()
    {
        using var archive = new ZipArchive(File.Create(Recording), ZipArchiveMode.Create);
        foreach (string name in Libraries.Concat(MemberParts).Select(static each => $"Keelson.{each}"))
        {
            archive.CreateEntryFromFile(
                $"{Shell.Repository}/artifacts/obj/{name}/release/ref/{name}.dll", $"{name}.dll",
                CompressionLevel.SmallestSize);
        }
    }

    private IEnumerable<Type> PublicTypesOf(string[] libraries)
    {
        var context = new AssemblyLoadContext("today");
        context.Resolving += (_, name) => context.LoadFromAssemblyPath($"{Today}/{name.Name}.dll");
        return libraries.SelectMany(
            name => context.LoadFromAssemblyPath($"{Today}/Keelson.{name}.dll").GetExportedTypes());
    }
}
