using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Writes;

/// <summary>Asks the extenders in their order. Each sees what those before it have left.</summary>
internal sealed class ExtenderChain(SchedulerOptions options) : IDisposable
{
    private readonly ExtenderClient[] _all =
        [.. options.Settings.Extenders.Select(extender => new ExtenderClient(extender, options.Time))];

    /// <summary>Null if the scheduler binds the pod itself.</summary>
    public ExtenderClient? FindBinder(Pod pod) =>
        Array.Find(_all, client => client.Extender.BindVerb.Length > 0 && client.Extender.Concerns(pod));

    public async Task ConsultAsync(Pod pod, Consultation asked, CancellationToken cancellation)
    {
        ExtenderClient[] concerned = Array.FindAll(_all, client => client.Extender.Concerns(pod));
        foreach (ExtenderClient client in concerned)
        {
            Task call = asked.Victims?.Count > 0 && client.Extender.PreemptVerb.Length > 0
                    ? client.PreemptAsync(pod, asked, cancellation)
                : asked.Nodes.Count > 0 && client.Extender.FilterVerb.Length > 0
                    ? client.FilterAsync(pod, asked, cancellation)
                : Task.CompletedTask;
            if (await FindErrorAsync(client, call) is { } error && !client.Extender.IsIgnorable)
            {
                asked.Error = error;
                return;
            }
        }

        // Without its scores the pod still gets a node that can run it.
        foreach (ExtenderClient client in concerned.Where(
            client => asked.Nodes.Count > 1 && client.Extender.PrioritizeVerb.Length > 0))
        {
            await FindErrorAsync(client, client.PrioritizeAsync(pod, asked, cancellation));
        }
    }

    public void Dispose() => Array.ForEach(_all, static client => client.Dispose());

    private async Task<string?> FindErrorAsync(ExtenderClient client, Task call)
    {
        try
        {
            await call;
            return null;
        }
        catch (Exception exception) when (ExtenderClient.IsFailure(exception))
        {
            options.Logger.ExtenderFailed(client.Extender.Access.Server, exception.Message);
            return exception is SchedulingException ? exception.Message
                : $"extender at URL {client.Extender.Access.Server}: {exception.Message}";
        }
    }
}
