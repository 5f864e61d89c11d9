using System.ComponentModel;

namespace Keelson.Etcd;

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeleteRangeCommand(KeyBounds Keys)
{
    public bool ReturnPrevious { get; init; }
}
