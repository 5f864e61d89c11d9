namespace Keelson.SignalR;

/// <summary>How the instances of a program pass SignalR's messages through their store.</summary>
public sealed class KeelsonBackplaneOptions
{
    /// <summary>
    /// What the keys begin with. Instances with the same prefix share the hubs that have the same name.
    /// </summary>
    public string Prefix { get; set; } = "signalr/";

    /// <summary>
    /// How much may wait for the store, and for each client. Beyond that, a send is refused, or the client's connection
    /// is closed.
    /// </summary>
    public long QueueBytesMax { get; set; } = 16 << 20;

    /// <summary>How much of a hub's messages may be in the store's history before a warning is logged.</summary>
    public long HistoryWarningBytes { get; set; } = 256 << 20;
}
