using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>
/// A pod on a node that serves a webhook and an aggregated API. Busybox serves no TLS, so it runs the host's Python.
/// The webhook refuses the ConfigMap that is named as the node.
/// </summary>
internal static class ExtensionPods
{
    private const string Python = "/usr/bin/python3";
    private const string NamespaceName = ProbePods.NamespaceName;
    private const int Port = 8443;

    public static string GroupOf(string node) => $"{node}.example.org";

    /// <summary>Returns the path of the manifest.</summary>
    public static string Write(string node)
    {
        string name = $"extension-{node}";
        string folder = Directory.CreateDirectory(Path.Combine(Sandbox.Folder, name)).FullName;
        using (Stream script = typeof(ExtensionPods).Assembly.GetManifestResourceStream("extension.py")!)
        using (FileStream copy = File.Create($"{folder}/extension.py"))
        {
            script.CopyTo(copy);
        }

        Tool.Run(
            "openssl",
            "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", $"/CN={name}",
            "-addext", $"subjectAltName=DNS:{name}.{NamespaceName}.svc",
            "-keyout", $"{folder}/key.pem", "-out", $"{folder}/certificate.pem");
        string bundle = Convert.ToBase64String(File.ReadAllBytes($"{folder}/certificate.pem"));
        File.WriteAllText(
            $"{folder}/manifest.yaml", $"{WorkloadOf(node, name, folder)}\n---\n{RegistrationsOf(node, name, bundle)}");
        return $"{folder}/manifest.yaml";
    }

    private static string WorkloadOf(string node, string name, string folder)
    {
        (int Index, string Path)[] mounts =
            [.. ((string[])["/usr", "/lib", "/lib64", folder]).Where(Path.Exists).Index()];
        return $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{name}}, namespace: {{NamespaceName}}, labels: {app: {{name}} } }
            spec:
              nodeName: {{node}}
              volumes: [{{string.Concat(mounts.Select(VolumeOf))}}]
              containers:
              - name: main
                image: {{NodeRuntime.Image}}
                command: [{{Python}}, {{folder}}/extension.py]
                args: [{{folder}}, "{{Port}}", {{GroupOf(node)}}, {{ProbePods.GreetingOf(node)}}]
                readinessProbe: {tcpSocket: {port: {{Port}} }, periodSeconds: 1}
                volumeMounts: [{{string.Concat(mounts.Select(MountOf))}}]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: {{name}}, namespace: {{NamespaceName}} }
            spec: {selector: {app: {{name}} }, ports: [{port: 443, targetPort: {{Port}} }]}
            """;
    }

    private static string VolumeOf((int Index, string Path) each) =>
        $"{{name: v{each.Index}, hostPath: {{path: {each.Path}}}}},";

    private static string MountOf((int Index, string Path) each) =>
        $"{{name: v{each.Index}, mountPath: {each.Path}, readOnly: true}},";

    private static string RegistrationsOf(string node, string name, string bundle) => $$"""
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: {{name}} }
        webhooks:
        - name: {{GroupOf(node)}}
          admissionReviewVersions: [v1]
          sideEffects: None
          rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]
          matchConditions: [{name: own, expression: "request.name == '{{node}}'"}]
          clientConfig: {caBundle: {{bundle}}, service: {namespace: {{NamespaceName}}, name: {{name}} } }
        ---
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1.{{GroupOf(node)}} }
        spec:
          group: {{GroupOf(node)}}
          version: v1
          groupPriorityMinimum: 100
          versionPriority: 10
          caBundle: {{bundle}}
          service: {namespace: {{NamespaceName}}, name: {{name}} }
        """;
}
