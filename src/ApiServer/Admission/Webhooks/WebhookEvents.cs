using System.Threading.Channels;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// Reports a webhook's failures in the log and as events on its configuration, each type at most once a minute. No
/// request waits for that.
/// </summary>
internal sealed class WebhookEvents(MatchServices services, RandomNames names)
{
    private const int WaitingMax = 100;
    private const int RememberedMax = 1000;
    private const int MessageLengthMax = 1000;
    private const string EventNamespace = "default";

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private readonly Channel<Event> _waiting = Channel.CreateBounded<Event>(WaitingMax);
    private readonly Dictionary<(string Configuration, string Name, string Reason), long> _reportedAt = [];
    private readonly Lock _lock = new();

    public void ReportFailure(Webhook hook, string failure) => Report(hook, "WebhookFailed", failure);

    public void ReportCircuit(Webhook hook, bool isOpen) => Report(
        hook,
        isOpen ? "WebhookCircuitOpened" : "WebhookCircuitClosed",
        isOpen ? "calls time out; one request a second is sent, the others fail at once" : "responding again");

    public void ReportExemption(Webhook hook, AdmissionAttributes attributes)
    {
        string resource = $"{attributes.Path.Kind.Description.Plural}/{attributes.Path.Subresource}".TrimEnd('/');
        string name = $"{attributes.Write.Namespace}/{attributes.ObjectName}".TrimStart('/');
        Report(
            hook,
            "WebhookBypassed",
            $"{attributes.Operation} of {resource} \"{name}\" by {attributes.Write.User.Name} was admitted without it, "
            + "because the cluster needs that to recover");
    }

    public async Task RunAsync(ObjectWriter writer, CancellationToken stop)
    {
        var request = new WriteRequest(services.Kinds.Current.Find(Event.Definition), EventNamespace, "")
        {
            User = UserInfo.Server,
            Cancellation = stop,
        };
        await foreach (Event candidate in _waiting.Reader.ReadAllAsync(stop))
        {
            // If the event cannot be stored, the log still has the message.
            await writer.CreateAsync(candidate, request);
        }
    }

    private bool ShouldReport(Webhook hook, string reason)
    {
        (string, string, string) key = (hook.Configuration.Metadata.Uid, hook.Name, reason);
        lock (_lock)
        {
            if (_reportedAt.TryGetValue(key, out long last) && services.Time.GetElapsedTime(last) < ReportInterval)
            {
                return false;
            }

            if (_reportedAt.Count >= RememberedMax)
            {
                _reportedAt.Clear();
            }

            _reportedAt[key] = services.Time.GetTimestamp();
            return true;
        }
    }

    private void Report(Webhook hook, string reason, string what)
    {
        if (!ShouldReport(hook, reason))
        {
            return;
        }

        what = string.Concat(what.EnumerateRunes().Take(MessageLengthMax));
        services.Logger.WebhookInTrouble(hook.Name, reason, what);
        DateTimeOffset now = ObjectLifecycle.Now(services.Time);
        KubernetesObject about = hook.Configuration;
        _waiting.Writer.TryWrite(new Event
        {
            Metadata = new() { Name = names.Generate($"{about.Metadata.Name}.") },
            InvolvedObject = new ObjectReference
            {
                ApiVersion = about.Kind.ApiVersion,
                Kind = about.Kind.Name,
                Name = about.Metadata.Name,
                Uid = about.Metadata.Uid,
            },
            Type = reason == "WebhookCircuitClosed" ? "Normal" : "Warning",
            Reason = reason,
            Message = $"webhook {hook.Name}: {what}",
            Source = new EventSource { Component = "apiserver" },
            FirstTimestamp = now,
            LastTimestamp = now,
            Count = 1,
        });
    }
}
