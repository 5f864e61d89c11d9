namespace Keelson.Store.Host.Local;

/// <summary>Where a program listens for the tool. Only this machine and the program's user can reach it.</summary>
internal interface ILocalEndpoint : IDisposable
{
    ValueTask<Stream> AcceptAsync(CancellationToken cancellation);
}
