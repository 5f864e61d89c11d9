using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>
/// Aggregated discovery: all groups in one document (apidiscovery.k8s.io; apiserver,
/// pkg/endpoints/discovery/aggregated). An empty group and version in a response kind mean those of the surrounding
/// entry; custom kinds spell them out.
/// </summary>
internal sealed class AggregatedDiscovery(JsonWriter json)
{
    public const string Name = "APIGroupDiscoveryList";

    public void Write(string version, IEnumerable<ServedGroup> groups) => json.Object(() =>
    {
        json.Text("kind", Name);
        json.Text("apiVersion", $"apidiscovery.k8s.io/{version}");
        json.Object("metadata", static () => { });
        json.Array("items", groups, WriteGroup);
    });

    private void WriteGroup(ServedGroup group) => json.Object(() =>
    {
        json.Object("metadata", () =>
        {
            if (group.Name.Length > 0)
            {
                json.Text("name", group.Name);
            }
        });
        json.Array("versions", group.Versions, WriteVersion);
    });

    private void WriteVersion(ServedGroupVersion version)
    {
        if (version.Remote is { } remote)
        {
            APIVersionDiscovery.WriteJson(json, remote);
            return;
        }

        json.Object(() =>
        {
            json.Text("version", version.Name);
            json.Array("resources", version.Resources, WriteResource);
            json.Text("freshness", "Current");
        });
    }

    private void WriteResource(ServedResource resource) => json.Object(() =>
    {
        KindDescription kind = resource.Kind;
        json.Text("resource", kind.Plural);
        WriteKind(kind, kind);
        json.Text("scope", kind.IsNamespaced ? "Namespaced" : "Cluster");
        json.Text("singularResource", kind.Singular);
        json.Texts("verbs", resource.Verbs);
        json.Texts("shortNames", kind.ShortNames);
        json.Texts("categories", kind.Categories);
        if (resource.Subresources.Count > 0)
        {
            json.Array("subresources", resource.Subresources, subresource => json.Object(() =>
            {
                json.Text("subresource", subresource.Name);
                WriteKind(subresource.Kind, kind);
                json.Texts("verbs", subresource.Verbs);
            }));
        }
    });

    private void WriteKind(KindDescription kind, KindDescription listed) => json.Object("responseKind", () =>
    {
        bool isImplied = listed.Custom is null && kind.ApiVersion == listed.ApiVersion;
        json.Text("group", isImplied ? "" : kind.Group);
        json.Text("version", isImplied ? "" : kind.Version);
        json.Text("kind", kind.Name);
    });
}
