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

    public async Task ConsultAsync(Pod pod, ExtenderExchange asked, CancellationToken cancellation)
    {
        ExtenderClient[] concerned = Array.FindAll(_all, client => client.Extender.Concerns(pod));
        foreach (ExtenderClient client in concerned)
        {
            string? error = null;
            if (asked.Victims?.Count > 0 && client.Extender.PreemptVerb.Length > 0)
            {
                error = await FindErrorAsync(client, client.PreemptAsync(pod, asked, cancellation));
            }
            else if (asked.Nodes.Count > 0 && client.Extender.FilterVerb.Length > 0)
            {
                error = await FindErrorAsync(client, client.FilterAsync(pod, asked, cancellation));
            }

            if (error is not null && !client.Extender.IsIgnorable)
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
