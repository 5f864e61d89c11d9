using Keelson.Embedding.Tests.Cluster;
using Keelson.Processes;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: typed transactions are whole and durable, whenever the replicas are killed.</summary>
public sealed class BankTests
{
    private const int TransfersPerStep = 15;
    private const int Total = Bank.AccountCount * Bank.Opening;

    [Test]
    [Category("Long")]
    public async Task Transfers_ThroughKillsOfOneAndOfAllReplicas_KeepTheTotalAndTheLedger()
    {
        await using var replicas = new TestReplicas();
        ILookup<string, string> said = await TransferThroughKillsAsync(replicas);
        await replicas.StartAsync(3);
        foreach (int ordinal in new[] { 0, 1, 2 })
        {
            var bank = new Bank(replicas[ordinal].Store);
            var (accounts, ledger) = await replicas[ordinal].Store.TransactAsync(
                async tx => (await tx.ListAsync(bank.Accounts.ByKey), await tx.ListAsync(bank.Ledger.ByKey)));
            string[] stored = [.. ledger.Select(static line => $"{line.Key}")];
            string[] unanswered = [.. said["begun"].Except(said["done"]).Except(said["refused"])];
            await TestContext.Out.WriteLineAsync(
                $"replica {ordinal}: {said["done"].Count()} acknowledged, {said["done"].Except(stored).Count()} lost; "
                + $"{unanswered.Intersect(stored).Count()} of {unanswered.Length} without an answer are stored");

            Assert.That(said["done"].Except(stored), Is.Empty, "lost transfers");
            Assert.That(stored.Except(said["done"]), Is.SubsetOf(unanswered));
            Assert.That(accounts.Sum(static account => account.Value.Balance), Is.EqualTo(Total));
            await RequireMatchAsync(bank, [.. accounts.Select(static account => account.Value)], ledger);
        }

        Assert.That(said["total"], Is.Not.Empty.And.All.EqualTo($"{Total}"));
    }

    /// <returns>The second word of each line that the processes have printed, by the first.</returns>
    private static async Task<ILookup<string, string>> TransferThroughKillsAsync(TestReplicas replicas)
    {
        string program = typeof(Bank).Assembly.Location;
        ChildProcess Start(int ordinal) =>
            new(new("dotnet", [program, "bank", replicas.ConnectionStringOf(3, ordinal), $"{ordinal}"]));

        using ChildProcess first = Start(0), second = Start(1), third = Start(2);
        ChildProcess[] all = [first, second, third];
        await AwaitTransfersAsync(all);
        first.Kill();
        await AwaitTransfersAsync([second, third]);
        second.BeginKill();
        third.BeginKill();
        await Task.WhenAll(all.Select(static process => process.WaitForEndAsync()));
        return all.SelectMany(static process => process.Output.Split('\n'))
            .Select(static line => line.Trim().Split(' ')).Where(static words => words.Length == 2)
            .ToLookup(static words => words[0], static words => words[1]);
    }

    private static Task AwaitTransfersAsync(ChildProcess[] processes) => Task.WhenAll(processes.Select(async process =>
    {
        int Done() => process.Output.AsSpan().Count("done ");
        int wanted = Done() + TransfersPerStep;
        Assert.That(await process.WaitUntilAsync(() => Done() >= wanted, "further transfers"), process.Errors);
    }));

    /// <summary>The ledger, in the order of its commits, must lead to the balances without an overdraft.</summary>
    private static async Task RequireMatchAsync(
        Bank bank, Bank.Account[] accounts, IReadOnlyList<CollectionItem<Bank.Transfer>> ledger)
    {
        Bank.Account[] replayed = [.. Enumerable.Repeat(new Bank.Account(Bank.Opening, 0), Bank.AccountCount)];
        foreach ((int from, int to, int amount, int serial) in
            ledger.OrderBy(static line => line.ModRevision).Select(static line => line.Value))
        {
            Assert.That((serial, amount <= replayed[from].Balance), Is.EqualTo((replayed[from].Payments, true)));
            replayed[from] = new(replayed[from].Balance - amount, serial + 1);
            replayed[to] = replayed[to] with { Balance = replayed[to].Balance + amount };
        }

        Assert.That(accounts, Is.EqualTo(replayed));
        Assert.That(
            await bank.ByBalance.EnumerateAsync().Select(static account => account.Value).ToListAsync(),
            Is.EqualTo(accounts.OrderBy(static account => account.Balance)));
        Assert.That(
            await bank.ByPayer.EnumerateAsync().ToListAsync(),
            Is.EqualTo(ledger.OrderBy(static line => (line.Value.From, line.Value.Serial))));
    }
}
