using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Inputs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Images;

/// <summary>Gets a container's image onto the node (kubernetes, pkg/kubelet/images/image_manager.go).</summary>
internal sealed class ImagePulls(AgentContext agent, InputsReader reader)
{
    /// <summary>After this time the status shows the backoff instead of the error itself.</summary>
    private static readonly TimeSpan ErrorShownFor = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Errors that runtimes name in front of their messages, and what is said of them (cri-api, pkg/errors/errors.go).
    /// </summary>
    private static readonly (string Reason, string Text)[] Known =
    [
        ("RegistryUnavailable", "the registry is unavailable"),
        ("SignatureValidationFailed", "the signature validation failed"),
    ];

    private DateTimeOffset Now => agent.Clock.Now;

    /// <returns>The image, or why there is none; and the backoff after the next failure.</returns>
    public async Task<(RuntimeImage? Image, StartError? Error, ContainerBackoff Pull)> EnsureAsync(
        Pod pod, Container container, ContainerBackoff pull, CancellationToken cancellation)
    {
        string name = container.Image;
        // Also if nothing is pulled: a secret that is missing is worth an event before it is needed.
        IReadOnlyList<Secret> secrets = await ReadSecretsAsync(pod, cancellation);
        if (ImageNames.Validate(name) is { } error)
        {
            agent.Events.Warning(pod, container.Name, "InspectFailed", error);
            return (null, new StartError("InvalidImageName", error, Now + ContainerBackoff.Max), pull);
        }

        try
        {
            RuntimeImage? present = await agent.Runtime.ImageStatusAsync(name, cancellation);
            if (present is not null && (container.ImagePullPolicy != "Always" || MaySkipPull(pod)))
            {
                agent.Events.Normal(
                    pod, container.Name, "Pulled", $"Container image \"{name}\" already present on machine");
                return (present, null, default);
            }

            if (container.ImagePullPolicy == "Never")
            {
                string message = $"Container image \"{name}\" is not present with pull policy of Never";
                agent.Events.Warning(pod, container.Name, "ErrImageNeverPull", message);
                return (null, new StartError("ErrImageNeverPull", message, Now + ContainerBackoff.Initial), pull);
            }

            return (await PullAsync(pod, container, secrets, cancellation), null, default);
        }
        catch (RuntimeException exception)
        {
            agent.Events.Warning(
                pod, container.Name, "Failed", $"Failed to pull image \"{name}\": {exception.Message}");
            ContainerBackoff next = pull.Next(Now, Now);
            return (null, ErrorOf(name, exception.Message, next.Delay), next);
        }
    }

    /// <summary>
    /// A node that is offline seldom reaches a registry. A pod that has never run must still prove its right to an
    /// image that another pod has pulled.
    /// </summary>
    private bool MaySkipPull(Pod pod) =>
        agent.IsOffline() && (StaticPodAnnotations.IsStatic(pod) || ContainerRules.HasRun(pod));

    private async Task<RuntimeImage> PullAsync(
        Pod pod, Container container, IReadOnlyList<Secret> secrets, CancellationToken cancellation)
    {
        string name = container.Image;
        IReadOnlyList<RegistryLogin> logins =
            [.. RegistryLogins.Find(name, secrets), .. await agent.FindLogins(name, cancellation)];
        agent.Events.Normal(pod, container.Name, "Pulling", $"Pulling image \"{name}\"");
        long start = agent.Time.GetTimestamp();
        await PullAsync(name, logins, cancellation);
        string time = PullDurationText.Of(agent.Time.GetElapsedTime(start));
        RuntimeImage image = await agent.Runtime.ImageStatusAsync(name, cancellation)
            ?? throw new RuntimeException("the image is not there after it was pulled");
        string size = image.Size.ToString(CultureInfo.InvariantCulture);
        agent.Events.Normal(
            pod,
            container.Name,
            "Pulled",
            $"Successfully pulled image \"{name}\" in {time} ({time} including waiting). Image size: {size} bytes.");
        return image;
    }

    /// <summary>
    /// Tries all credentials, or none if there are none (pkg/kubelet/kuberuntime/kuberuntime_image.go).
    /// </summary>
    private async Task PullAsync(string name, IReadOnlyList<RegistryLogin> logins, CancellationToken cancellation)
    {
        List<string> errors = [];
        RegistryLogin?[] tries = logins.Count > 0 ? [.. logins] : [null];
        foreach (RegistryLogin? login in tries)
        {
            try
            {
                await agent.Runtime.PullImageAsync(name, login, cancellation);
                return;
            }
            catch (RuntimeException exception)
            {
                errors.Add(exception.Message);
            }
        }

        string[] all = [.. errors.Distinct()];
        throw new RuntimeException(all is [var only] ? only : $"[{string.Join(", ", all)}]");
    }

    private async Task<IReadOnlyList<Secret>> ReadSecretsAsync(Pod pod, CancellationToken cancellation)
    {
        List<Secret> found = [];
        List<string> missing = [];
        foreach (string name in PodReferences.PullSecretsOf(pod.Spec))
        {
            if (await TryReadSecretAsync(pod, name, cancellation) is { } secret)
            {
                found.Add(secret);
            }
            else
            {
                missing.Add(name);
            }
        }

        if (missing.Count > 0)
        {
            agent.Events.Warning(
                pod,
                "",
                "FailedToRetrieveImagePullSecret",
                $"Unable to retrieve some image pull secrets ({string.Join(", ", missing)}); attempting to pull the "
                + "image may not succeed.");
        }

        return found;
    }

    private async Task<Secret?> TryReadSecretAsync(Pod pod, string name, CancellationToken cancellation)
    {
        try
        {
            return await reader.FindAsync<Secret>(pod, name, cancellation);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            return null;
        }
    }

    private StartError ErrorOf(string image, string message, TimeSpan delay)
    {
        (string reason, string? text) =
            Array.Find(Known, entry => message.StartsWith(entry.Reason, StringComparison.Ordinal));
        string shown = text is null ? message
            : $"image pull failed for {image} because {text}{message[reason.Length..]}";
        reason ??= "ErrImagePull";
        string backoff = $"Back-off pulling image \"{image}\": {reason}: {shown}";
        return new StartError(reason, shown, Now + delay)
        {
            Later = new StartError("ImagePullBackOff", backoff, Now + delay),
            LaterFrom = Now + ErrorShownFor,
        };
    }
}
