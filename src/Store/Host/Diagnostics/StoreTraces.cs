using System.Diagnostics;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>
/// A span for each call of a store, with the attributes of OpenTelemetry's conventions for database clients (semantic
/// conventions 1.33, "Database client spans"). Keys and values are left out, because they may be secret.
/// </summary>
internal static class StoreTraces
{
    private static readonly ActivitySource Source = new("Keelson.Store");

    /// <summary>Callers ask this first, so that they allocate no closure while nobody listens.</summary>
    public static bool IsOn => Source.HasListeners();

    /// <param name="location">The directory of a store in this process; null for a remote one.</param>
    public static T Run<T>(string operation, string? location, Func<T> call)
    {
        using Activity? span = Start(operation, location);
        try
        {
            return call();
        }
        catch (Exception exception)
        {
            Fail(span, exception);
            throw;
        }
    }

    /// <inheritdoc cref="Run"/>
    public static async ValueTask<T> RunAsync<T>(string operation, string? location, Func<ValueTask<T>> call)
    {
        using Activity? span = Start(operation, location);
        try
        {
            return await call();
        }
        catch (Exception exception)
        {
            Fail(span, exception);
            throw;
        }
    }

    /// <summary>Names the server that the current call goes to.</summary>
    public static void NoteServer(Uri address)
    {
        if (IsOn && Activity.Current is { } span && span.Source == Source)
        {
            span.SetTag("server.address", address.IdnHost).SetTag("server.port", address.Port);
        }
    }

    private static Activity? Start(string operation, string? location) =>
        Source.StartActivity(operation, location is null ? ActivityKind.Client : ActivityKind.Internal)
            ?.SetTag("db.system.name", "keelson").SetTag("db.operation.name", operation)
            .SetTag("db.namespace", location);

    private static void Fail(Activity? span, Exception exception) => span
        ?.SetStatus(ActivityStatusCode.Error, exception.Message)
        .SetTag("error.type", (exception as StoreException)?.Error.ToString() ?? exception.GetType().FullName);
}
