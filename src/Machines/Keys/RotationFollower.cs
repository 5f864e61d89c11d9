using System.Security.Cryptography;
using Keelson.Base;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Keys;

/// <summary>A master's part in a rotation: it brings its files to each stage, uses them, and reports that.</summary>
/// <param name="reload">Makes the running master use the files.</param>
internal sealed class RotationFollower(
    RotationStore store, string directory, string name, Func<Task> reload, TimeProvider time)
{
    private bool _sawSecretsPlan;

    /// <summary>Whether this machine has files of the store.</summary>
    public bool HasMember { get; init; }

    /// <summary>An arbiter follows only rotations of the CAs, and gets only <see cref="ArbiterFiles"/>.</summary>
    public bool IsArbiter { get; init; }

    private string KeyPath => HintFile.RotationKey.PathIn(directory);

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        while (true)
        {
            try
            {
                RotationState state = await store.ReadAsync(stop);
                if (await FollowAsync(state, stop))
                {
                    await store.WaitForChangeAsync(state, stop);
                }
                else
                {
                    await Task.Delay(RetryDelays.AfterFailure, time, stop);
                }

                await Task.Delay(RetryDelays.UntilReady, time, stop);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // A store that fails is reported elsewhere, and the command says which master it waits for.
                await Task.Delay(RetryDelays.AfterFailure, time, stop);
            }
        }
    }

    /// <returns>False if it has to be tried again.</returns>
    private async Task<bool> FollowAsync(RotationState state, CancellationToken stop)
    {
        if (_sawSecretsPlan && state.Plan?.Kind != RotationKind.SecretsKey && HasMember)
        {
            StaleSecrets.Note(directory, state.Revision);
        }

        _sawSecretsPlan = state.Plan is { Kind: RotationKind.SecretsKey, Stage: > RotationStage.Begun };
        if (state.Plan is not { } plan || (IsArbiter && plan.Kind != RotationKind.CAs))
        {
            File.Delete(KeyPath);
            return true;
        }

        RotationReport report = await ApplyAsync(plan);
        RotationReport? known = state.Reports.GetValueOrDefault(name);
        if (known is null || known with { PublicKey = report.PublicKey } != report)
        {
            await store.ReportAsync(state, name, report, stop);
        }

        return report.Error.Length == 0;
    }

    private async Task<RotationReport> ApplyAsync(RotationPlan plan)
    {
        try
        {
            using ECDiffieHellman key = LoadKey();
            if (plan.Stage > RotationStage.Begun)
            {
                byte[] envelope = plan.Envelopes?.GetValueOrDefault(name)
                    ?? throw new IOException($"it joined after the rotation began: run `keelson leave {name}`");
                RotatedFiles.Apply(directory, KeyEnvelope.Open(envelope, key), plan.Stage);
                await reload();
            }

            byte[] own = key.ExportSubjectPublicKeyInfo();
            return IsArbiter
                ? new RotationReport(plan.Id, plan.Stage, [], "") { ArbiterKey = Convert.ToBase64String(own) }
                : new RotationReport(plan.Id, plan.Stage, own, "");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or CryptographicException or FormatException or ArgumentException)
        {
            return new RotationReport(plan.Id, plan.Stage, [], exception.Message);
        }
    }

    /// <summary>The key is in a file, so that a master can go on after a restart.</summary>
    private ECDiffieHellman LoadKey()
    {
        ECDiffieHellman key = KeyEnvelope.CreateKey();
        if (File.Exists(KeyPath))
        {
            key.ImportFromPem(File.ReadAllText(KeyPath));
        }
        else
        {
            PrivateFiles.Write(KeyPath, key.ExportPkcs8PrivateKeyPem());
        }

        return key;
    }
}
