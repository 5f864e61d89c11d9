using System.Text;
using Keelson.Hosting.Manifests;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Manifests;

/// <summary>Goal: a master applies its folder's files as they change, and a bad file harms nothing.</summary>
[Category("Long")]
internal sealed class ManifestFolderTests : HostFixture
{
    private const string Boats = """
        {apiVersion: example.org/v1, kind: Boat, metadata: {name: sloop, namespace: harbour}}
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: boats.example.org}
        spec:
          group: example.org
          scope: Namespaced
          names: {plural: boats, kind: Boat}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
        """;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private string Folder => Path.Combine(Root, "manifests");

    [Test]
    public async Task Files_AreAppliedAtTheStart_InAnyOrder_AndAsEditorsSaveThem()
    {
        Write("a/boats.yml", Boats.ReplaceLineEndings("\r\n"), Encoding.Unicode);
        Write("b.yaml", MapWith("depth: '4'", "harbour"), Encoding.UTF8);
        Write("c.json", """{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"harbour"}}""");
        Array.ForEach([".b.yaml", ".git/x.yaml", "README.md"], name => Write(name, "not a manifest"));

        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        await UntilErrorsAsync(static errors => errors is ["", "", ""]);

        ConfigMap map = await plane.Admin.GetAsync<ConfigMap>("harbour", "chart");
        Assert.That(map.Metadata.ManagedFields!.Single().Manager, Is.EqualTo("keelson-manifests"));
    }

    [Test]
    public async Task File_ThatChanges_IsApplied_AndOneThatBreaksOrGoes_DeletesNothing()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        async Task<string> KeysAsync() => string.Join(
            ' ', (await plane.Admin.FindAsync<ConfigMap>("default", "chart"))?.Data?.Keys.Order().ToArray() ?? []);

        Write("chart.yaml", MapWith("depth: '4', tide: low"));
        await AdvanceUntilAsync(Step, async () => await KeysAsync() == "depth tide");
        Write("chart.yaml", MapWith("depth: '4'"));
        await AdvanceUntilAsync(Step, async () => await KeysAsync() == "depth");

        Write("chart.yaml", $"{MapWith("")}\n---\nkind: [");
        await UntilErrorsAsync(errors => errors is [var error] && error.Contains($"{Folder}/chart.yaml:2"));
        Write("chart.yaml", MapWith("depth: 4"));
        await UntilErrorsAsync(static errors => errors is [var error] && error.Contains("ConfigMap default/chart: "));
        Directory.Delete(Folder, recursive: true);
        await UntilErrorsAsync(static errors => errors is []);
        Assert.That(await KeysAsync(), Is.EqualTo("depth"));
    }

    [Test]
    public async Task Object_ThatLacksItsNamespace_HoldsUpNoOther_AndIsAppliedOnceThatExists()
    {
        Write("charts.yaml", $"{MapWith("", "harbour")}\n---\n{MapWith("")}");
        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        await UntilErrorsAsync(static errors => errors is [var error] && error.Contains("\"harbour\" not found"));
        Assert.That(await plane.Admin.FindAsync<ConfigMap>("default", "chart"), Is.Not.Null);

        await plane.Admin.CreateAsync(new Namespace { Metadata = { Name = "harbour" } });
        await UntilErrorsAsync(static errors => errors is [""]);
        Assert.That(await plane.Admin.FindAsync<ConfigMap>("harbour", "chart"), Is.Not.Null);
    }

    [Test]
    public async Task Files_ThatKubectlApplies_AreApplied()
    {
        Write("exported.yaml", """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: exported, resourceVersion: "48211", uid: 0b0d5f6e-1111-4222-8333-444455556666,
              creationTimestamp: "2026-01-01T00:00:00Z", managedFields: [{manager: kubectl, operation: Update}]}
            """);
        Write("listed.yaml", "{apiVersion: v1, kind: ConfigMapList, items: [{metadata: {name: listed}}]}");
        Write("plain.yaml", "---# a\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  b:\n  c: |\n    x");
        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        await UntilErrorsAsync(static errors => errors.Length == 3);

        Assert.That(ManifestResult.ReadAll(Root).Select(static result => result.Error), Has.All.Empty);
        Assert.That(await plane.Admin.FindAsync<ConfigMap>("default", "exported"), Is.Not.Null);
        Assert.That(await plane.Admin.FindAsync<ConfigMap>("default", "listed"), Is.Not.Null);
        Assert.That(
            (await plane.Admin.GetAsync<ConfigMap>("default", "a")).Data,
            Is.EqualTo(new Dictionary<string, string> { ["c"] = "x\n" }));
    }

    [Test]
    public async Task Files_ThatCannotBeApplied_AreNamedWithTheCause_AndHoldUpNoOther()
    {
        Write("a-large.json", "");
        await using (FileStream large = File.OpenWrite($"{Folder}/a-large.json"))
        {
            large.SetLength(ManifestFiles.BytesMax + 1);
        }

        Write("b-latin.yaml", MapWith("street: Hauptstraße"), Encoding.Latin1);
        Write("c-gone.yaml", "{apiVersion: policy/v1beta1, kind: PodDisruptionBudget, metadata: {name: web}}");
        Write("d-moved.yaml", "{apiVersion: extensions/v1beta1, kind: Ingress, metadata: {name: web}}");
        Write("e-loud.YAML", MapWith(""));
        File.CreateSymbolicLink($"{Folder}/f-device.yaml", "/dev/zero");
        Write("g/1/2/3/4/5/6/7/8/deep.yaml", MapWith(""));
        Write("g0-half.json", """{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "\ud83d"}}""");
        Write("g1-slash.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a/b}}");
        Write("h-good.yaml", MapWith(""));
        string[] causes =
        [
            $"may have {ManifestFiles.BytesMax >> 20} MiB", "is not UTF-8",
            "policy/v1beta1 is not served; this cluster has PodDisruptionBudget in "
            + "policy/v1", "has Ingress in networking.k8s.io/v1", "lower case", "not a regular file", "deep",
            "surrogate", "the name \"a/b\" is invalid", "",
        ];

        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        await UntilErrorsAsync(errors => errors.Length == causes.Length);

        foreach ((ManifestResult result, string cause) in ManifestResult.ReadAll(Root).Zip(causes))
        {
            Assert.That(result.Error, cause.Length == 0 ? Is.Empty : Does.Contain(result.File).And.Contain(cause));
        }
    }

    [Test]
    public async Task File_ThatChangesOnlyItsContent_IsApplied()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = Folder });
        foreach (string version in (string[])["1.4.1", "1.4.2"])
        {
            Write(".next", MapWith($"version: {version}"));
            File.SetLastWriteTimeUtc($"{Folder}/.next", DateTime.UnixEpoch);
            File.Move($"{Folder}/.next", $"{Folder}/chart.yaml", overwrite: true);
            await AdvanceUntilAsync(
                Step,
                async () => (await plane.Admin.FindAsync<ConfigMap>("default", "chart"))?.Data?["version"] == version);
        }
    }

    [Test]
    public async Task NamedFolder_ThatIsMissing_IsAnError()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { ManifestDirectory = $"{Root}/misspelt" });
        await UntilErrorsAsync(static errors => errors is [var error] && error.Contains("misspelt does not exist"));
    }

    private static string MapWith(string data, string ns = "default") =>
        $$"""{apiVersion: v1, kind: ConfigMap, metadata: {name: chart, namespace: {{ns}} }, data: { {{data}} } }""";

    private void Write(string name, string text, Encoding? encoding = null)
    {
        string path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text, encoding ?? Encoding.ASCII);
    }

    private Task UntilErrorsAsync(Func<string[], bool> isSo) =>
        AdvanceUntilAsync(Step, () => isSo([.. ManifestResult.ReadAll(Root).Select(static result => result.Error)]));
}
