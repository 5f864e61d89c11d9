namespace Keelson.Bench.Scale.Wire;

/// <summary>Sends requests. Each ends exactly once; a network error is no exception.</summary>
internal interface IExchanger : IDisposable
{
    void Send(Exchange exchange);

    void Cancel(Exchange exchange);
}
