using Keelson.Controllers.Pods;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Jobs;

/// <summary>Makes a job's pods. Those of an indexed job know which part of the work is theirs.</summary>
internal static class JobPodTemplate
{
    private const string Variable = "JOB_COMPLETION_INDEX";

    /// <summary>The server cuts the beginning of a generated name to this length, and would cut the index.</summary>
    private const int PrefixMax = 58;

    /// <param name="index">Null for a job without indexes.</param>
    /// <param name="failures">The failures of the job's indexes, if each has a limit.</param>
    public static Pod Create(Job job, int? index, IndexFailures? failures)
    {
        Pod pod = PodsToCreate.Of(job, job.Spec.Template);
        pod.Metadata.Finalizers = [.. (pod.Metadata.Finalizers ?? []).Union([JobPods.Finalizer])];
        if (index is { } number)
        {
            string text = number.ToString(CultureInfo.InvariantCulture);
            (pod.Metadata.Annotations ??= [])[CompletionIndexes.Annotation] = text;
            (pod.Metadata.Labels ??= [])[CompletionIndexes.Annotation] = text;
            failures?.Annotate(number, pod.Metadata.Annotations);
            string name = job.Metadata.Name;
            pod.Metadata.GenerateName = $"{name[..Math.Min(name.Length, PrefixMax - text.Length - 2)]}-{text}-";
            pod.Spec.Hostname = $"{job.Metadata.Name}-{text}";
            foreach (Container container in (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers ?? []))
            {
                AddIndex(container.Env ??= []);
            }
        }

        return pod;
    }

    private static void AddIndex(List<EnvVar> variables)
    {
        if (!variables.Exists(static variable => variable.Name == Variable))
        {
            variables.Add(new EnvVar
            {
                Name = Variable,
                ValueFrom = new EnvVarSource
                {
                    FieldRef = new ObjectFieldSelector
                    {
                        ApiVersion = "v1",
                        FieldPath = $"metadata.labels['{CompletionIndexes.Annotation}']",
                    },
                },
            });
        }
    }
}
