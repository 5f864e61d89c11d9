namespace Keelson.Etcd;

public sealed record DeleteRangeCommand(KeyBounds Keys)
{
    public bool ReturnPrevious { get; init; }
}
