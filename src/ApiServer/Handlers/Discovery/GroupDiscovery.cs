using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>The unaggregated documents: the list of groups, and one document for each version.</summary>
internal sealed class GroupDiscovery(JsonWriter json)
{
    /// <param name="versions">The versions of the core group.</param>
    /// <param name="address">The address that the client connected to.</param>
    public void WriteCoreGroup(IEnumerable<ServedGroupVersion> versions, string address) => json.Object(() =>
    {
        json.Text("kind", "APIVersions");
        json.Array("versions", versions, version => json.Text(version.Name));
        json.Array("serverAddressByClientCIDRs", [address], server => json.Object(() =>
        {
            json.Text("clientCIDR", "0.0.0.0/0");
            json.Text("serverAddress", server);
        }));
    });

    public void WriteGroups(IEnumerable<ServedGroup> groups) => json.Object(() =>
    {
        json.Text("kind", "APIGroupList");
        json.Text("apiVersion", "v1");
        json.Array("groups", groups, group => json.Object(() => WriteGroupFields(group)));
    });

    public void WriteGroup(ServedGroup group) => json.Object(() =>
    {
        json.Text("kind", "APIGroup");
        json.Text("apiVersion", "v1");
        WriteGroupFields(group);
    });

    public void WriteResources(ServedGroupVersion version) => json.Object(() =>
    {
        json.Text("kind", "APIResourceList");
        // The core group's document lacks this field.
        if (version.Group.Length > 0)
        {
            json.Text("apiVersion", "v1");
        }

        json.Text("groupVersion", version.ApiVersion);
        json.Property("resources");
        json.BeginArray();
        foreach (ServedResource resource in version.Resources)
        {
            WriteResource(resource);
            foreach (ServedSubresource subresource in resource.Subresources)
            {
                WriteSubresource(resource.Kind, subresource);
            }
        }

        json.EndArray();
    });

    private void WriteGroupFields(ServedGroup group)
    {
        json.Text("name", group.Name);
        json.Array("versions", group.Versions, version => json.Object(() => WriteVersion(version)));
        json.Object("preferredVersion", () => WriteVersion(group.Versions[0]));
    }

    private void WriteVersion(ServedGroupVersion version)
    {
        json.Text("groupVersion", version.ApiVersion);
        json.Text("version", version.Name);
    }

    private void WriteResource(ServedResource resource)
    {
        KindDescription kind = resource.Kind;
        json.Separate();
        json.Object(() =>
        {
            WriteNames(kind.Plural, kind.Singular, kind);
            json.Text("kind", kind.Name);
            json.Texts("verbs", resource.Verbs);
            json.Texts("shortNames", kind.ShortNames);
            json.Texts("categories", kind.Categories);
            if (resource.StorageVersionHash is { Length: > 0 } hash)
            {
                json.Text("storageVersionHash", hash);
            }
        });
    }

    private void WriteSubresource(KindDescription owner, ServedSubresource subresource)
    {
        json.Separate();
        json.Object(() =>
        {
            WriteNames($"{owner.Plural}/{subresource.Name}", "", owner);
            if (subresource.Kind.ApiVersion != owner.ApiVersion)
            {
                json.Text("group", subresource.Kind.Group);
                json.Text("version", subresource.Kind.Version);
            }

            json.Text("kind", subresource.Kind.Name);
            json.Texts("verbs", subresource.Verbs);
        });
    }

    private void WriteNames(string name, string singular, KindDescription kind)
    {
        json.Text("name", name);
        json.Text("singularName", singular);
        json.Property("namespaced");
        json.Bool(kind.IsNamespaced);
    }
}
