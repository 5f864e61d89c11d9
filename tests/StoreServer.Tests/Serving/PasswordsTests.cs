using System.Diagnostics;
using Google.Protobuf;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Hashing takes long on purpose, which must not be a way to keep the server busy.</summary>
internal sealed class PasswordsTests
{
    private const int Logins = 2_000;

    [Test]
    public async Task Logins_ByThousandsAtOnce_WaitOrAreRefused()
    {
        var passwords = new Passwords(cost: 4);
        ByteString hash = (await passwords.HashAsync("secret", CancellationToken.None))!;
        Task<bool?>[] logins =
        [
            .. Enumerable.Range(0, Logins).Select(
                number => passwords.VerifyAsync("ann", number % 2 == 0 ? "secret" : "guess", hash, default).AsTask()),
        ];
        bool?[] results = await Task.WhenAll(logins);
        Assert.Multiple(() =>
        {
            Assert.That(results.Count(static result => result is null), Is.GreaterThan(Logins / 4), "refused");
            Assert.That(results.Where((_, number) => number % 2 == 0), Has.None.False);
            Assert.That(results.Where((_, number) => number % 2 == 1), Has.None.True);
        });
    }

    // Goal: guessing one user's password, or those of users who do not exist, keeps nobody else out.
    [Test]
    public async Task Login_WhileOthersAreGuessed_IsSoonItsTurn()
    {
        using var ending = new CancellationTokenSource();
        var passwords = new Passwords(cost: 8);
        ByteString hash = (await passwords.HashAsync("secret", CancellationToken.None))!;
        Task<bool?>[] guesses =
        [
            .. Enumerable.Range(0, Logins).Select(number => passwords.VerifyAsync(
                $"user {number}", "guess", null, ending.Token).AsTask()),
            .. Enumerable.Range(0, Logins).Select(_ => passwords.VerifyAsync(
                "ann", "guess", hash, ending.Token).AsTask()),
        ];
        Assert.That(await passwords.VerifyAsync("bob", "secret", hash, default), Is.True);
        Assert.That(guesses.Count(static guess => !guess.IsCompleted), Is.GreaterThan(Logins / 8), "still wait");
        await ending.CancelAsync();
        await ((Task)Task.WhenAll(guesses)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Goal: the time of a response does not tell whether there is such a user.
    [Test]
    public async Task Login_OfNobody_TakesAsLongAsAWrongPassword()
    {
        var passwords = new Passwords(cost: 8);
        ByteString hash = (await passwords.HashAsync("secret", CancellationToken.None))!;
        await passwords.VerifyAsync("ann", "guess", null, CancellationToken.None);
        TimeSpan ofSomebody = await MeasureAsync(passwords, hash);
        Assert.That(await MeasureAsync(passwords, null), Is.GreaterThan(ofSomebody / 3));
    }

    /// <summary>The shortest of several, since the machine may be busy.</summary>
    private static async Task<TimeSpan> MeasureAsync(Passwords passwords, ByteString? hash)
    {
        TimeSpan shortest = TimeSpan.MaxValue;
        for (int time = 0; time < 5; time++)
        {
            long began = Stopwatch.GetTimestamp();
            Assert.That(await passwords.VerifyAsync("ann", "guess", hash, CancellationToken.None), Is.False);
            TimeSpan took = Stopwatch.GetElapsedTime(began);
            if (took < shortest)
            {
                shortest = took;
            }
        }

        return shortest;
    }
}
