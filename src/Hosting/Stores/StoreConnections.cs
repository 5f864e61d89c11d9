using System.Collections.ObjectModel;

namespace Keelson.Hosting.Stores;

/// <summary>The connections of <see cref="StoreConnection"/> to each member that a master may call.</summary>
internal sealed class StoreConnections(StoreConnection[] all) : ReadOnlyCollection<StoreConnection>(all), IDisposable
{
    public void Dispose() => Array.ForEach([.. this], static connection => connection.Dispose());
}
