namespace Keelson.Etcd.Messages;

/// <summary>The fields of an mvccpb.Event, and its field in a WatchResponse.</summary>
internal static class WatchEventBytes
{
    public const int EventsField = 11;
    public const int TypeField = 1;
    public const int KeyValueField = 2;
    public const int PreviousField = 3;
}
