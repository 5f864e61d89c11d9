using Keelson.Controllers.Jobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Jobs;

internal static class JobSamples
{
    public static Job Job(int? completions, int parallelism)
    {
        var job = new Job
        {
            Metadata = Samples.Meta("web"),
            Spec = new JobSpec
            {
                Completions = completions,
                Parallelism = parallelism,
                Selector = Samples.Selector(),
                Template = Samples.Template(),
            },
        };
        job.Spec.Template.Spec.RestartPolicy = "Never";
        ObjectDefaults.Apply(job);
        return job;
    }

    /// <summary>Named a, b, c and so on.</summary>
    public static Pod[] Pods(Job job, string phases) =>
    [
        .. phases.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((phase, index) => End(Held($"{(char)('a' + index)}", job, phase), phase, Samples.Now)),
    ];

    /// <summary>Pods of an indexed job: index, phase, and how many failed before.</summary>
    /// <param name="pods">For example "0:Failed/1 1:Running".</param>
    public static Pod[] IndexPods(Job job, string pods) =>
    [
        .. pods.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static text => text.Split(':', '/'))
            .Select((parts, place) =>
            {
                Pod pod = Held($"{(char)('a' + place)}", job, parts[1]);
                pod.Metadata.Annotations = new Dictionary<string, string>
                {
                    [CompletionIndexes.Annotation] = parts[0],
                    [IndexFailures.Annotation] = parts.Length > 2 ? parts[2] : "0",
                };
                return End(pod, parts[1] == "ending" ? "Running" : parts[1], Samples.Now);
            }),
    ];

    public static Pod End(Pod pod, string phase, DateTimeOffset now)
    {
        pod.Status.Phase = phase;
        if (phase is "Succeeded" or "Failed")
        {
            var ended = new ContainerStateTerminated { FinishedAt = now, ExitCode = phase == "Failed" ? 1 : 0 };
            pod.Status.ContainerStatuses =
                [new ContainerStatus { Name = "main", State = new ContainerState { Terminated = ended } }];
        }

        return pod;
    }

    private static Pod Held(string name, Job job, string phase)
    {
        Pod pod = Samples.Pod(name, job, phase);
        pod.Metadata.Finalizers = [JobPods.Finalizer];
        return pod;
    }

    /// <summary>Only what happens to pods, without their finalizers.</summary>
    public static string Changes(Plan plan) => PlanText.Of(plan with
    {
        Writes = [.. plan.Writes.Where(static write => write is Write.Create or Write.Delete)],
    });

    public static JobStatus StatusIn(Plan plan) =>
        ((Job)plan.Writes.OfType<Write.UpdateStatus>().Single().Target).Status;
}
