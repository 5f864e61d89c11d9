namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: kubectl and the controllers treat a custom kind like a built-in one, from its first seconds.
/// </summary>
[Category("Native")]
public sealed class CustomResourceTests
{
    private const string WaitTimeout = "--timeout=25s";
    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {plural: widgets, kind: Widget, shortNames: [wd]}
          versions:
          - name: v1
            served: true
            storage: true
            additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .spec.size}]
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  spec: {type: object, properties: {size: {type: integer, minimum: 1, default: 3}}}
        """;

    [Test]
    public void Kind_FromYaml_IsExplainedShownAndCollected()
    {
        using var server = ApiServerProcess.StartWithNodes("--simulated-nodes", "0");
        string file = Path.Combine(Path.GetDirectoryName(server.AdminKubeconfig)!, "objects.yaml");
        string Apply(string yaml)
        {
            File.WriteAllText(file, yaml);
            return server.Kubectl("apply", "-n", "shop", "-f", file, "-o", "jsonpath={.metadata.uid}");
        }

        server.Kubectl("create", "namespace", "shop");
        Apply(Definition);
        server.Kubectl("wait", "--for=condition=Established", "crd/widgets.example.com");
        const string Widget = "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: NAME}\nspec: ";
        Apply(Widget.Replace("NAME", "b", StringComparison.Ordinal) + "{}");
        Apply(Widget.Replace("NAME", "a", StringComparison.Ordinal) + "{}");
        string uid = Apply(Widget.Replace("NAME", "a", StringComparison.Ordinal) + "{size: 5}");
        Assert.That(server.Kubectl("get", "wd", "-n", "shop"), Does.Match(@"^NAME +SIZE\na +5\nb +3\n$"));
        Assert.That(server.Kubectl("explain", "widgets.spec"), Does.Match(@"size\s+<integer>"));

        Apply($$"""
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: part
              ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: a, uid: {{uid}} }]
            """);
        server.Kubectl("delete", "-n", "shop", "widget/a");
        server.Kubectl("wait", "-n", "shop", "--for=delete", "configmap/part", WaitTimeout);
        server.Kubectl("delete", "namespace", "shop", WaitTimeout);
        Assert.That(server.Kubectl("get", "widgets", "-A", "-o", "name"), Is.Empty);
    }
}
