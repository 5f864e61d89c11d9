using System.Text;
using Keelson.Hosting.Manifests;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Manifests;

/// <summary>Goal: a master applies its folder's files as they change, and a bad file harms nothing.</summary>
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
