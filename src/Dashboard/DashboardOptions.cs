using Keelson.Client.Connections;
using Keelson.Client.History;

namespace Keelson.Dashboard;

/// <param name="Server">A connection with the credentials of whoever looks at the page.</param>
/// <param name="ServerName">Shown as the cluster's name.</param>
internal sealed record DashboardOptions(HttpConnection Server, string ServerName)
{
    /// <summary>Empty for all.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Writes the commands that the page shows, so that they reach this cluster.</summary>
    public UndoCommand Undo { get; init; } = new([], null);

    /// <summary>0 for any that is free.</summary>
    public int Port { get; init; }

    /// <summary>Gets the next link when one has been used.</summary>
    public Action<Uri> LinkRenewed { get; init; } = static _ => { };
}
