using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>A user whose requests always arrive.</summary>
/// <param name="Client">As an administrator.</param>
/// <param name="Random">This user's own generator, so that other users' draws do not affect it.</param>
internal sealed record ClusterUser(ApiClient Client, TimeProvider Time, SeededRandom Random)
{
    /// <summary>Does nothing for a random time.</summary>
    public Task PauseAsync(int secondsMax) => Task.Delay(TimeSpan.FromSeconds(Random.Below(secondsMax)), Time);

    /// <param name="labels">Of the pod, as "app=web".</param>
    /// <param name="behaviour">Names and values of annotations, without their prefix.</param>
    public static PodTemplateSpec Template(string labels, params (string Name, string Value)[] behaviour)
    {
        string[] label = labels.Split('=');
        var template = new PodTemplateSpec();
        template.Metadata.Labels = new Dictionary<string, string> { [label[0]] = label[1] };
        template.Metadata.Annotations = behaviour.ToDictionary(
            static entry => $"simulated.keelson/{entry.Name}", static entry => entry.Value);
        template.Spec.Containers = [new Container { Name = "main", Image = "main:0" }];
        return template;
    }

    public static ObjectMeta Meta(string space, string name) => new() { Namespace = space, Name = name };
}
