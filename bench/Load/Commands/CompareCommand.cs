using System.CommandLine;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>Two servers, or two clusters, in turns, A B A B, and the ratio of their medians.</summary>
internal static class CompareCommand
{
    public static Command Make()
    {
        Option<string> workload = new("--workload") { Required = true };
        workload.Description = string.Join(", ", WorkloadPlan.Names);
        Command command = new("compare", "run two servers in turns and print how they relate") { workload };
        Settings settings = new();
        settings.AddTo(command);
        command.SetAction(line => Run(settings.Read(line), line.GetRequiredValue(workload)));
        return command;
    }

    private static int Run(Values values, string workload)
    {
        WorkloadPlan plan = values.Plan(workload);
        bool reuse = !plan.Make().ChangesData;
        Dictionary<string, ClusterProcess> clusters = [];
        (List<Measurement> A, List<Measurement> B) rounds = ([], []);
        try
        {
            for (int round = 1; round <= values.Rounds; round++)
            {
                Screen.Progress($"{plan.Name} {plan.Shape}, round {round} of {values.Rounds}");
                rounds.A.Add(Round(values, plan, "A" + values.A.Name, reuse ? clusters : null));
                rounds.B.Add(Round(values, plan, "B" + values.B.Name, reuse ? clusters : null));
            }
        }
        finally
        {
            foreach (ClusterProcess server in clusters.Values)
            {
                server.Dispose();
            }
        }

        CompareResult result = CompareResult.Of(plan, values.Rate, (values.A.Name, values.B.Name), rounds) with
        {
            Members = Members(values),
            Through = values.Through,
            Client = values.Client,
        };
        if (!reuse && result.Members == 1 && !values.IsUntraced)
        {
            result = result with
            {
                SyncsPerOperationA = CountSyncs(values, plan, values.A),
                SyncsPerOperationB = CountSyncs(values, plan, values.B),
            };
        }

        Screen.Show(result);
        ResultFile.Append(values.Results, result.Members == 1 ? plan.Name : $"cluster-{plan.Name}", result);
        return 0;
    }

    private static int Members(Values values) => Math.Max(values.Members, 1);

    // A server whose data is only read keeps running between its rounds; idle it costs the other one nothing.
    private static Measurement Round(
        Values values, WorkloadPlan plan, string side, Dictionary<string, ClusterProcess>? clusters)
    {
        ServerKind kind = side[0] == 'A' ? values.A : values.B;
        if (clusters is not null && clusters.TryGetValue(side, out ClusterProcess? running))
        {
            return Measured(running, values, plan);
        }

        ClusterProcess server = ClusterProcess.StartFresh(kind, values.DataRoot, Members(values));
        try
        {
            Session.Prepare(server.Target(Route.Leader), plan);
            Measurement measurement = Measured(server, values, plan);
            clusters?.Add(side, server);
            return measurement;
        }
        finally
        {
            if (clusters?.ContainsKey(side) != true)
            {
                server.Dispose();
            }
        }
    }

    private static Measurement Measured(ClusterProcess server, Values values, WorkloadPlan plan)
    {
        Target target = server.Target(values.Through);
        SessionOptions options = Session.WarmUp(target, plan, values.Session) with
        {
            CountsSystemCalls = !values.IsUntraced,
        };
        Measurement measurement = Session.Measure(target, plan.Make(), options);
        Screen.Round(server.Name, measurement);
        return measurement;
    }

    private static double? CountSyncs(Values values, WorkloadPlan plan, ServerKind kind)
    {
        using ClusterProcess server = ClusterProcess.StartFresh(kind, values.DataRoot, Members(values));
        Session.Prepare(server.Target(Route.Leader), plan);
        return Session.CountSyncs(server.Target(Route.Leader), plan.Make(), values.Session);
    }
}
