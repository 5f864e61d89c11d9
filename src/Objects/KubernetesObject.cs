using System.Text.Json.Serialization;
using Keelson.Objects.Columns;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects;

/// <summary>An API object with metadata, which can be stored.</summary>
[JsonConverter(typeof(KubernetesJsonConverter))]
public abstract class KubernetesObject : ApiDocument
{
    [JsonIgnore]
    public ObjectMeta Metadata { get; set; } = new();

    public abstract override KubernetesObject Clone();

    /// <summary>A copy whose own properties and those of its metadata may be set. It shares all below them.</summary>
    internal KubernetesObject ShallowClone()
    {
        var copy = (KubernetesObject)MemberwiseClone();
        copy.Metadata = Metadata.ShallowClone();
        return copy;
    }

    /// <summary>Writes the cells of the object's table row.</summary>
    internal abstract void WriteCells(TableRow row);
}
